// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.simulation.internal.client.Call;

/** Root deletes the only role of a user who watches a key, and then writes that key. The user tries to watch it again. */
final class RevokedWatch {
    private final Script root;
    private final Script user;
    private final String name;
    private final WatchRequest create;
    private boolean isCanceled;

    RevokedWatch(Script root, Script user) {
        this.root = root;
        this.user = user;
        name = user.client().user();
        create = WatchRequest.newBuilder().setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(name))).build();
    }

    void start(Runnable done) {
        user.client().open(WatchGrpc.getWatchMethod(), call -> {
            call.listen(response -> received(call, response), _ -> done.run());
            call.send(create);
        });
    }

    private void received(Call<WatchRequest, WatchResponse> call, WatchResponse response) {
        if (response.getCreated() && response.getCanceled()) {
            call.cancel();
        } else if (isCanceled || response.getEventsCount() > 0) {
            throw root.stage().broken("a watch ends with its permission",
                    name + " got " + response);
        } else if (response.getCanceled()) {
            isCanceled = true;
            call.send(create);
        } else {
            call.pause(); // So the job outlasts root's calls.
            root.settle(AuthGrpc.getRoleDeleteMethod(),
                    AuthRoleDeleteRequest.newBuilder().setRole(name).build())
                    .then(root.send(() -> root.put(name, 0, 0))).start(call::resume);
        }
    }
}
