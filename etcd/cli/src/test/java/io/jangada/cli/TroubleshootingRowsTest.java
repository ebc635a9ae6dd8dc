// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each row of docs/server/troubleshooting.md has a scenario, which brings it about and checks what the doctor says: see {@link Scene}. */
class TroubleshootingRowsTest {
    private static final List<Class<?>> SCENARIOS = List.of(RowsOfStartsIT.class,
            RowsOfImportsIT.class, RowsOfPeersIT.class, RowsOfVotesIT.class, RowsOfDisksIT.class,
            RowsOfDamageIT.class, RowsOfClientsIT.class, RowsOfSplitsIT.class);

    private static List<String> broughtAbout() {
        return SCENARIOS.stream().flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Row.class))
                .map(method -> method.getAnnotation(Row.class).value()).toList();
    }

    @Test
    void everyRowHasAScenario() throws IOException {
        List<String> messages = broughtAbout();

        assertThat(PageRow.all()).hasSizeGreaterThan(60)
                .filteredOn(row -> Collections.disjoint(row.messages(), messages)).isEmpty();
    }

    @Test
    void everyScenarioHasARow() throws IOException {
        assertThat(broughtAbout()).isSubsetOf(
                PageRow.all().stream().flatMap(row -> row.messages().stream()).toList());
    }
}
