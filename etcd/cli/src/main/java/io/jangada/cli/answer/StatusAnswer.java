// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.print.Answer;
import io.jangada.cli.print.GoJson;
import io.jangada.cli.print.Lines;
import io.jangada.cli.print.Table;
import io.jangada.toolclient.output.GoText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The status of members.
 *
 * @param members that answered
 */
public record StatusAnswer(List<Of> members) implements Answer {
    private static final long PERCENT = 100;
    private static final List<String> HEADINGS = List.of("endpoint", "id", "version",
            "storage version", "db size", "in use", "percentage not in use", "quota", "is leader",
            "is learner", "raft term", "raft index", "raft applied index", "errors",
            "downgrade target version", "downgrade enabled");

    /**
     * The status of one member.
     *
     * @param endpoint of the member
     * @param status its response
     */
    public record Of(String endpoint, StatusResponse status) {}

    /** Copies the list. */
    public StatusAnswer {
        members = List.copyOf(members);
    }

    @Override
    public void simple(Lines lines) {
        members.forEach(member -> lines.line(String.join(", ", row(member))));
    }

    @Override
    public Object json() {
        return members.isEmpty()
                ? GoJson.NULL
                : members.stream().map(StatusAnswer::json).toList();
    }

    private static Map<String, Object> json(Of member) {
        var json = new LinkedHashMap<String, Object>();
        json.put("Endpoint", member.endpoint());
        json.put("Status", member.status());
        return json;
    }

    @Override
    public void fields(Lines lines) {
        for (Of member : members) {
            StatusResponse status = member.status();
            lines.header(status.getHeader()).quoted("Version", status.getVersion())
                    .quoted("StorageVersion", status.getStorageVersion())
                    .field("DBSize", status.getDbSize())
                    .field("DBSizeInUse", status.getDbSizeInUse())
                    .field("DBSizeQuota", status.getDbSizeQuota())
                    .unsigned("Leader", status.getLeader())
                    .field("IsLearner", status.getIsLearner())
                    .unsigned("RaftIndex", status.getRaftIndex())
                    .unsigned("RaftAppliedIndex", status.getRaftAppliedIndex())
                    .field("Errors", "[" + String.join(" ", status.getErrorsList()) + "]")
                    .quoted("Endpoint", member.endpoint())
                    .quoted("DowngradeTargetVersion",
                            status.getDowngradeInfo().getTargetVersion())
                    .field("DowngradeEnabled", status.getDowngradeInfo().getEnabled()).line("");
        }
    }

    @Override
    public Table table() {
        return new Table(HEADINGS, members.stream().map(StatusAnswer::row).toList());
    }

    private static List<String> row(Of member) {
        StatusResponse status = member.status();
        long id = status.getHeader().getMemberId();
        return List.of(member.endpoint(), GoText.id(id), status.getVersion(),
                status.getStorageVersion(), GoText.size(status.getDbSize()),
                GoText.size(status.getDbSizeInUse()), unusedPercent(status) + "%",
                GoText.size(status.getDbSizeQuota()), Boolean.toString(status.getLeader() == id),
                Boolean.toString(status.getIsLearner()),
                Long.toUnsignedString(status.getRaftTerm()),
                Long.toUnsignedString(status.getRaftIndex()),
                Long.toUnsignedString(status.getRaftAppliedIndex()),
                String.join(", ", status.getErrorsList()),
                status.getDowngradeInfo().getTargetVersion(),
                Boolean.toString(status.getDowngradeInfo().getEnabled()));
    }

    private static long unusedPercent(StatusResponse status) {
        return status.getDbSize() == 0
                ? 0
                : PERCENT - status.getDbSizeInUse() * PERCENT / status.getDbSize();
    }
}
