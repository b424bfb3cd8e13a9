package io.millrace.tools.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.text.TextContentRenderer;

/**
 * The parts of a Markdown file that can be checked.
 *
 * @param links the targets of links and images, without those on other sites
 * @param code inline code, and the lines of blocks that may contain shell commands
 */
record Page(Path file, Set<String> anchors, List<String> links, List<String> code) {

  private static final Parser PARSER =
      Parser.builder().extensions(List.of(TablesExtension.create())).build();
  private static final Set<String> SHELL_LANGUAGES = Set.of("", "sh", "bash", "shell", "console");

  static Page read(Path file) throws IOException {
    Page page = new Page(file, new HashSet<>(), new ArrayList<>(), new ArrayList<>());
    page.collect(PARSER.parse(Files.readString(file)));
    return page;
  }

  /** The file that a link on this page leads to. */
  Path target(String link) {
    String path = link.split("#", 2)[0];
    return path.isEmpty() ? file : file.resolveSibling(path).normalize();
  }

  List<String> brokenLinks() throws IOException {
    List<String> broken = new ArrayList<>();
    for (String link : links) {
      String[] parts = link.split("#", 2);
      Path target = target(link);
      if (!Files.exists(target)
          || (parts.length == 2 && !read(target).anchors.contains(parts[1]))) {
        broken.add(link);
      }
    }
    return broken;
  }

  private void collect(Node node) {
    if (node instanceof Heading heading) {
      addAnchor(heading);
    } else if (node instanceof Link link) {
      addLink(link.getDestination());
    } else if (node instanceof Image image) {
      addLink(image.getDestination());
    } else if (node instanceof Code inline) {
      code.add(inline.getLiteral());
    } else if (node instanceof IndentedCodeBlock block) {
      addLines(block.getLiteral());
    } else if (node instanceof FencedCodeBlock block && SHELL_LANGUAGES.contains(block.getInfo())) {
      addLines(block.getLiteral());
    }
    for (Node child = node.getFirstChild(); child != null; child = child.getNext()) {
      collect(child);
    }
  }

  /** Names the anchor as GitHub does, which numbers repeated headings. */
  private void addAnchor(Heading heading) {
    String text = TextContentRenderer.builder().build().render(heading).strip();
    String name = text.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\d _-]", "").replace(' ', '-');
    String unique = name;
    for (int n = 1; !anchors.add(unique); n++) {
      unique = name + "-" + n;
    }
  }

  private void addLink(String destination) {
    if (!destination.matches("[a-z]+:.*")) {
      links.add(destination);
    }
  }

  private void addLines(String block) {
    block.replace("\\\n", " ").lines().forEach(code::add);
  }
}
