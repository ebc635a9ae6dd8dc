// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import io.jangada.client.service.Admission;
import io.jangada.client.service.ClientHook;
import io.jangada.client.service.ClientRequest;
import io.jangada.raft.model.Bytes;
import java.util.regex.Pattern;

/** Checks the commands of clients before they reach the log, and stamps them with the host's time. */
final class Commands implements ClientHook {
    /** The version of this program. Version 2 has added {@code cancel}. With {@code -Dqueue.version=1}, it plays its first release. */
    static final int VERSION = Integer.getInteger("queue.version", 2);

    private static final Pattern OF_VERSION_1 = Pattern
            .compile("add \\P{Cc}{1,1000}|take \\d{1,9}|finish \\d{1,18} \\d{1,18}");
    private static final Pattern OF_VERSION_2 = Pattern.compile("cancel \\d{1,18}");

    @Override
    public Admission admit(ClientRequest request) {
        String command = request.body().toUtf8();
        Bytes stamped = Bytes.utf8(request.time().toEpochMilli() + " " + command);
        if (OF_VERSION_1.matcher(command).matches()) {
            return Admission.propose(stamped, 1);
        }
        return VERSION >= 2 && OF_VERSION_2.matcher(command).matches()
                ? Admission.propose(stamped, 2)
                : Admission.refuse("the command is none of: add TEXT (one line, 1 to 1,000 characters),"
                        + " take MILLIS, finish JOB LEASE" + (VERSION >= 2 ? ", cancel JOB" : ""));
    }
}
