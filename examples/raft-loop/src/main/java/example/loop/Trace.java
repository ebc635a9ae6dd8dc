// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import io.jangada.raft.Ready;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import java.util.List;
import java.util.stream.Collectors;

/** With {@code --trace}, prints each step of a request: the member, etcd's queue, the method, and the entry. */
record Trace(Options options) {
    void step(String queue, String method, Object subject) {
        String text = options.trace() ? describe(subject) : "";
        if (!text.isEmpty()) {
            System.out.print("%d  %-8s  %-22s  %s%n".formatted(options.id(), queue, method, text));
        }
    }

    /* The result is empty for heartbeats, so an idle cluster prints nothing. */
    private static String describe(Object subject) {
        return switch (subject) {
            case Command command -> command.key();
            case Entry entry when entry.type() == EntryType.NORMAL && !entry.data().isEmpty() ->
                (entry.index() == 0 ? "" : "#" + entry.index() + " ")
                        + describe(Command.decode(entry.data()));
            case Entry entry -> "#" + entry.index() + " " + entry.type();
            case List<?> all -> all.stream().map(Trace::describe).collect(Collectors.joining(", "));
            case Ready ready ->
                (labelled("save", ready.entries()) + labelled("apply", ready.committedEntries()))
                        .strip();
            case Message.Heartbeat _ -> "";
            case Message.HeartbeatResponse _ -> "";
            case Message.Propose propose -> route(propose) + labelled("with", propose.entries());
            case Message.AppendRequest append ->
                route(append) + " commit " + append.commit() + labelled("with", append.entries());
            case Message.AppendResponse response -> route(response) + " stored " + response.index();
            case Message other -> route(other);
            default -> subject.toString();
        };
    }

    private static String labelled(String label, List<Entry> entries) {
        return entries.isEmpty() ? "" : " " + label + " " + describe(entries);
    }

    private static String route(Message message) {
        return message.getClass().getSimpleName() + " " + message.from() + "->" + message.to();
    }
}
