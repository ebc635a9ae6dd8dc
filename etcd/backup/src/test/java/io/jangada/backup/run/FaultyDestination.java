// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.backup.destination.Destination;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;

/** Lets a test act before and after the effect of each call. */
record FaultyDestination(Destination real, Fault fault, Lock changes) implements Destination {
    /** One half of a call of the method {@code method}. */
    record Call(String method, String name, boolean isDone) {
        boolean willCreate(String kind) {
            return method.equals("create") && name.contains(kind) && !isDone;
        }

        boolean hasCreated(String kind) {
            return method.equals("create") && name.contains(kind) && isDone;
        }
    }

    interface Fault {
        Fault NONE = _ -> {};
        Fault CUT_OFF = _ -> {
            throw new IOException("Connection timed out");
        };
        Fault FULL = call -> {
            if (call.willCreate("")) {
                throw new IOException("No space left on device");
            }
        };

        Fault NO_DELETIONS = call -> {
            if (call.method().equals("delete")) {
                throw new AccessDeniedException(call.name());
            }
        };

        void at(Call call) throws IOException;

        default boolean hasConditionalWrites() {
            return true;
        }

        /** The stream that a reader of the file gets. */
        default InputStream download(String name, byte[] content) {
            return new ByteArrayInputStream(content);
        }
    }

    private interface Effect<A> {
        A get() throws IOException;
    }

    private interface Change {
        void run() throws IOException;
    }

    @Override
    public List<String> folders() throws IOException {
        return call("folders", "", real::folders);
    }

    @Override
    public Map<String, Long> files(String folder, String after) throws IOException {
        return call("files", folder, () -> real.files(folder, after));
    }

    @Override
    public InputStream read(String name) throws IOException {
        return call("read", name, () -> {
            try (InputStream in = real.read(name)) {
                return fault.download(name, in.readAllBytes());
            }
        });
    }

    @Override
    public void create(String name, Content content) throws IOException {
        change("create", name, () -> real.create(name, content));
    }

    @Override
    public boolean refusesToReplace(String existing) {
        return fault.hasConditionalWrites();
    }

    @Override
    public void delete(String name) throws IOException {
        change("delete", name, () -> real.delete(name));
    }

    @Override
    public void deleteUnfinished(String folder) throws IOException {
        change("deleteUnfinished", folder, () -> real.deleteUnfinished(folder));
    }

    private void change(String method, String name, Change change) throws IOException {
        call(method, name, () -> {
            changes.lock();
            try {
                change.run();
                return true;
            } finally {
                changes.unlock();
            }
        });
    }

    private <A> A call(String method, String name, Effect<A> effect) throws IOException {
        fault.at(new Call(method, name, false));
        A answer = effect.get();
        fault.at(new Call(method, name, true));
        return answer;
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return "DEST";
    }
}
