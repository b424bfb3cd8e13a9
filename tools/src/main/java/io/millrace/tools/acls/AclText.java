package io.millrace.tools.acls;

import io.millrace.protocol.acl.Acl;
import io.millrace.protocol.acl.AclOperation;
import io.millrace.tools.cli.Console;
import io.millrace.tools.output.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints ACLs. */
final class AclText {
  private AclText() {}

  /** In a table, ACLs that differ only in their operation share a row. */
  static void print(Console console, Collection<Acl> acls) {
    if (console.json()) {
      acls.forEach(acl -> console.printJson(json(acl)));
      return;
    }
    Map<Acl, List<AclOperation>> rows = new LinkedHashMap<>();
    for (Acl acl : acls) {
      Acl row =
          new Acl(acl.pattern(), acl.principal(), acl.host(), AclOperation.ALL, acl.permission());
      rows.computeIfAbsent(row, key -> new ArrayList<>()).add(acl.operation());
    }
    Table table = new Table("RESOURCE", "PRINCIPAL", "HOST", "PERMISSION", "OPERATIONS");
    rows.forEach(
        (row, operations) ->
            table.row(
                row.pattern(),
                row.principal(),
                row.host(),
                row.permission().title(),
                OperationOptions.titles(operations)));
    if (!table.isEmpty()) {
      console.print(table);
    }
  }

  static Map<String, Object> json(Acl acl) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("resourceType", acl.pattern().type().title());
    line.put("name", acl.pattern().name());
    line.put("patternType", acl.pattern().patternType().title());
    line.put("principal", acl.principal().toString());
    line.put("host", acl.host());
    line.put("operation", acl.operation().title());
    line.put("permission", acl.permission().title());
    return line;
  }
}
