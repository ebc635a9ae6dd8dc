// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A shard's rows at one position, without the row of that position. One thread uses it. */
record ShardSnapshot(Database database, Database.View view, long shard, AppliedState at)
        implements
            StateSnapshot {

    static final String FILE = "rows.sst";

    @Override
    public void persist() throws IOException {
        database.sync();
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        Rows.write(this::scan, out);
    }

    /* A checkpoint of RocksDB would hold all shards of this host. */
    @Override
    public AppliedState writeFiles(Path directory) throws IOException {
        database.writeFile(shard, this::scan, Files.createDirectory(directory).resolve(FILE));
        return at;
    }

    private void scan(Rows.Sink sink) throws IOException {
        view.scan(shard, Rows.SLOTS, Rows.END, sink);
    }

    @Override
    public void close() {
        view.close();
    }
}
