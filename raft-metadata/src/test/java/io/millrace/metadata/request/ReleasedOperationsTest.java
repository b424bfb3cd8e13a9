package io.millrace.metadata.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads the examples of {@link OperationsTest} as release bea99cb encoded them. Each paragraph of
 * the file has the number, the request and the response, then their values. New fields may be
 * added.
 */
class ReleasedOperationsTest {

  static List<String> operations() throws IOException {
    return List.of(
        Files.readString(Path.of("src/test/resources/releases/bea99cb-operations.txt"))
            .split("\n\n"));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("operations")
  void bytesOfTheRelease_keepTheirMeaning(String paragraph) throws Exception {
    List<String> lines = paragraph.lines().toList();
    String[] wire = lines.get(0).split(":", -1);

    ControllerRequest<?> request =
        Operations.decodeRequest(Integer.parseInt(wire[0]), ByteString.fromHex(wire[1]));
    ControllerResponse response = Operations.decodeResponse(request, ByteString.fromHex(wire[2]));

    List<String> values = new ArrayList<>();
    flatten(request.getClass().getSimpleName(), request, values);
    flatten("response", response, values);
    assertThat(values).containsAll(lines.subList(1, lines.size()));
  }

  private static void flatten(String path, Object value, List<String> out) throws Exception {
    if (value instanceof Record) {
      for (RecordComponent part : value.getClass().getRecordComponents()) {
        flatten(path + "." + part.getName(), part.getAccessor().invoke(value), out);
      }
    } else if (value instanceof List<?> list && !list.isEmpty()) {
      for (int i = 0; i < list.size(); i++) {
        flatten(path + "[" + i + "]", list.get(i), out);
      }
    } else if (value instanceof Map<?, ?> map && !map.isEmpty()) {
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        flatten(path + "[" + entry.getKey() + "]", entry.getValue(), out);
      }
    } else {
      out.add(path + "=" + value);
    }
  }
}
