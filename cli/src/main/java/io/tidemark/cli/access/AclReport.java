// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.v1.Acl;
import java.util.List;
import java.util.Map;

/** Prints ACLs as a table or as JSON. */
public final class AclReport {
    private AclReport() {}

    record Row(
            String principal,
            String permission,
            String operation,
            String resourceType,
            String resourceName,
            String patternType,
            String host) {
        static Row of(Acl acl) {
            return new Row(
                    acl.getPrincipal(),
                    AccessNames.label(acl.getPermissionType()),
                    AccessNames.label(acl.getOperation()),
                    AccessNames.label(acl.getResourceType()),
                    acl.getResourceName(),
                    AccessNames.label(acl.getPatternType()),
                    acl.getHost());
        }
    }

    /** Prints them in the given order. */
    public static void print(Terminal terminal, OutputOptions output, List<Acl> acls) {
        List<Row> rows = acls.stream().map(Row::of).toList();
        if (output.isJson()) {
            terminal.json(Map.of("acls", rows));
            return;
        }
        Table table = new Table("PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "NAME", "PATTERN", "HOST");
        rows.forEach(row -> table.row(
                row.principal(),
                row.permission(),
                row.operation(),
                row.resourceType(),
                row.resourceName(),
                row.patternType(),
                row.host()));
        table.print(terminal);
    }

    /** Such as "1 ACL" or "3 ACLs". */
    public static String count(List<Acl> acls) {
        return acls.size() + (acls.size() == 1 ? " ACL" : " ACLs");
    }
}
