package io.millrace.tools.secure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PropertiesFileTest {
  @Test
  void edit_replacesWholeEntries_andKeepsEverythingElse() throws IOException {
    String text = "# a=comment \\\na : 1,\\\n  2\n\nkept=x,\\\n  a=3\ngone 4\na=5\nlast=\\";

    assertThat(PropertiesFile.edit(text, Map.of("a", "new", "gone", "", "added", "b\\c\nd")))
        .isEqualTo("# a=comment \\\na=new\n\nkept=x,\\\n  a=3\nlast=\\\n\nadded=b\\\\c\\nd\n");
  }
}
