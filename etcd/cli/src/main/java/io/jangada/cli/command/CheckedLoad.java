// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DefragmentRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.cli.answer.KeyRange;
import io.jangada.cli.answer.KeyRange.Extent;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags of a load check: how much it writes, and how it cleans up. */
final class CheckedLoad {
    /** The sizes of load that etcdctl knows. */
    enum Size {
        SMALL, MEDIUM, LARGE, EXTRA_LARGE
    }

    @Option(names = "--load", paramLabel = "s|m|l|xl", defaultValue = "s", description = "Workload: small, medium, large or xLarge (default: ${DEFAULT-VALUE}).")
    private String load = "s";

    @Option(names = "--auto-compact", description = "Compact the cluster's history afterwards.")
    private boolean compact;

    @Option(names = "--auto-defrag", description = "Defragment the endpoints afterwards.")
    private boolean defragment;

    /**
     * The load's size.
     *
     * @throws CommandFailure if no size has the given name
     */
    Size size() {
        return switch (load) {
            case "s", "small" -> Size.SMALL;
            case "m", "medium" -> Size.MEDIUM;
            case "l", "large" -> Size.LARGE;
            case "xl", "xLarge" -> Size.EXTRA_LARGE;
            default -> throw CommandFailure.badFeature("unknown load option " + load);
        };
    }

    /**
     * Refuses to run if keys begin with {@code prefix}, because the check deletes all such keys at its end.
     *
     * @throws CommandFailure if there is such a key
     */
    static void requireNone(EtcdClient etcd, String prefix) {
        KeyRange keys = KeyRange.of(List.of(prefix), Extent.PREFIX);
        if (etcd.kv().range(RangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end())
                .setLimit(1).build()).getKvsCount() > 0) {
            throw CommandFailure.invalidInput("prefix " + GoText.quoted(prefix)
                    + " has keys, which this command would delete: choose another --prefix");
        }
    }

    /** Deletes the check's keys. Then it compacts and defragments, if the flags ask for it. */
    void cleanUp(EtcdClient etcd, String prefix) {
        KeyRange keys = KeyRange.of(List.of(prefix), Extent.PREFIX);
        long revision = etcd.kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(keys.key())
                .setRangeEnd(keys.end()).build()).getHeader().getRevision();
        if (compact) {
            System.out.println("Compacting with revision " + revision);
            etcd.kv().compact(CompactionRequest.newBuilder().setRevision(revision)
                    .setPhysical(true).build());
            System.out.println("Compacted with revision " + revision);
        }
        if (defragment) {
            for (String endpoint : etcd.endpoints()) {
                System.out.println("Defragmenting " + GoText.quoted(endpoint));
                etcd.maintenance(endpoint).defragment(DefragmentRequest.getDefaultInstance());
                System.out.println("Defragmented " + GoText.quoted(endpoint));
            }
        }
    }

    /** The key with the number {@code number}, padded to {@code bytes}. */
    static ByteString key(String prefix, long number, int bytes) {
        return ByteString.copyFromUtf8(prefix + String.format("%0" + bytes + "d", number));
    }
}
