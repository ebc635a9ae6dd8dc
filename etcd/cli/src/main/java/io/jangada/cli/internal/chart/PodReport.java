// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.jangada.server.internal.health.MemberView;
import io.netty.util.NetUtil;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** What a pod says about its volume when its metrics port is asked for {@link MemberView#PATH}. */
sealed interface PodReport {
    int TIMEOUT_MILLIS = 5000;
    int BODY_BYTES_MAX = 64 << 10;

    /** The pod has given no usable answer. That proves nothing. */
    record Silent(String reason) implements PodReport {}

    /** The pod runs a member. */
    record Member(MemberView view) implements PodReport {}

    /**
     * The volume is empty, and no member runs. The components are the JSON fields.
     *
     * @param proposal the ID of the cluster that the pod would found; empty if it would found none
     * @param waiting why the pod waits
     */
    record Empty(String name, String proposal, String waiting) implements PodReport {}

    /** Asks the pod {@code name}, and blocks. Another pod may have taken over its address, so the answer must carry that name. */
    static PodReport ask(String name, String host, int port) {
        String address = NetUtil.toSocketAddressString(host, port);
        try {
            var call = (HttpURLConnection) URI.create("http://" + address + MemberView.PATH).toURL()
                    .openConnection(Proxy.NO_PROXY);
            call.setConnectTimeout(TIMEOUT_MILLIS);
            call.setReadTimeout(TIMEOUT_MILLIS);
            call.setInstanceFollowRedirects(false);
            try (InputStream in = call.getInputStream()) {
                return parse(name,
                        new String(in.readNBytes(BODY_BYTES_MAX), StandardCharsets.UTF_8));
            } finally {
                call.disconnect();
            }
        } catch (FileNotFoundException _) {
            return new Silent(address + " does not serve " + MemberView.PATH);
        } catch (UnknownHostException _) {
            return new Silent("cannot resolve the host name " + host);
        } catch (IOException failed) {
            return new Silent(address + ": " + failed.getMessage());
        } catch (JsonParseException _) {
            return new Silent(address + " sent a response that is not JSON");
        }
    }

    private static PodReport parse(String name, String json) {
        var body = new Fields(JsonParser.parseString(json));
        boolean isMember = hasValues(body, "name", "cluster", "origin", "leader", "lastTerm")
                && body.at("members").json().isJsonArray();
        if (!isMember && !hasValues(body, "name", "proposal", "waiting")) {
            return new Silent("the pod's response has an unknown format");
        }
        if (!body.text("name").equals(name)) {
            return new Silent("a different pod responds at this pod's address");
        }
        return isMember
                ? new Member(new Gson().fromJson(body.json(), MemberView.class))
                : new Empty(name, body.text("proposal"), body.text("waiting"));
    }

    private static boolean hasValues(Fields body, String... names) {
        return Stream.of(names).allMatch(name -> body.at(name).json().isJsonPrimitive());
    }
}
