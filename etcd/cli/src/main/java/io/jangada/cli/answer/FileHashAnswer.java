// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import io.jangada.cli.print.Answer;
import io.jangada.cli.print.Lines;
import io.jangada.cli.print.Table;
import io.jangada.server.SnapshotHash;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * The hash of a snapshot file.
 *
 * @param hash of its history
 */
public record FileHashAnswer(SnapshotHash hash) implements Answer {
    private List<String> cells() {
        return List.of(Long.toString(hash.hash()), Long.toString(hash.hashRevision()),
                Long.toString(hash.compactRevision()));
    }

    @Override
    public void simple(Lines lines) {
        lines.line(String.join(", ", cells()));
    }

    @Override
    public Object json() {
        var json = new LinkedHashMap<String, Object>();
        json.put("hash", hash.hash());
        json.put("hashRevision", hash.hashRevision());
        json.put("compactRevision", hash.compactRevision());
        return json;
    }

    @Override
    public void fields(Lines lines) {
        lines.field("Hash", hash.hash()).field("Hash revision", hash.hashRevision())
                .field("Compact revision", hash.compactRevision());
    }

    @Override
    public Table table() {
        return new Table(List.of("hash", "hash revision", "compact revision"), List.of(cells()));
    }
}
