// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;

/** The result of a request, as an HTTP status and body. */
record Response(int status, Bytes body) {
    static final Response DONE = text(200, "done");
    static final Response ABSENT = text(404, "no such key");
    static final Response CONFLICT = text(409,
            "you can add only a new ID, and remove only a member");
    static final Response UNKNOWN = text(504, "timeout: the request may still take effect");

    static Response found(Bytes value) {
        return new Response(200, value);
    }

    static Response refused(DropReason reason) {
        return text(503, "refused, without any effect: " + reason);
    }

    static Response text(int status, String line) {
        return new Response(status, Bytes.utf8(line + "\n"));
    }
}
