// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.mvcc.KeyValue;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Backs up a member with {@code --auto-compaction-mode=size}, whose quota holds only a few revisions. */
class BackupBySizeIT extends BackupScenario {
    private static final int QUOTA_BYTES = 200_000;
    private static final String FILLER = "x".repeat(25_000);
    private static final int WRITES = 100 * QUOTA_BYTES / FILLER.length();

    @Test
    void oneChainHasEachRevisionOfAHundredTimesTheQuota() throws IOException {
        member.stop();
        member.start("--auto-compaction-mode=size", "--quota-backend-bytes=" + QUOTA_BYTES);
        site.start(member);
        long chain = site.settle(member).getChain();

        for (int revision = 2; revision <= 1 + WRITES; revision++) {
            member.put("k" + revision % 3, revision + FILLER);
        }

        assertThat(site.settle(member).getChain()).isEqualTo(chain);
        site.stopAll();
        assertThat(site.verify()).isEmpty();
        for (int revision : List.of(2, WRITES / 2, 1 + WRITES)) {
            assertThat(site.at(revision).keys().values()).extracting(KeyValue::getValue)
                    .contains(ByteString.copyFromUtf8(revision + FILLER));
        }
    }
}
