// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The routes behind the demo's buttons. Each answers with the state of the demo.
 *
 * <pre>
 * GET  /demo
 * POST /demo/members/NAME/ACTION
 * POST /demo/trickle/on, /demo/trickle/off
 * </pre>
 *
 * The console's loop calls it. Actions wait for processes, so they run on a thread of their own.
 */
final class Controls {
    static final String PATH = "/demo";
    private static final Pattern ACTION = Pattern.compile(PATH + "/members/([^/]+)/([^/]+)");
    private static final Pattern TRICKLE = Pattern.compile(PATH + "/trickle/(on|off)");

    private final Members members;
    private final Trickle trickle;
    private final Executor actions = Executors
            .newSingleThreadExecutor(new DefaultThreadFactory("demo-actions", true));

    Controls(Members members, Trickle trickle) {
        this.members = members;
        this.trickle = trickle;
    }

    void handle(Exchange exchange) {
        Matcher action = ACTION.matcher(exchange.path());
        Matcher switched = TRICKLE.matcher(exchange.path());
        HttpMethod allowed = exchange.path().equals(PATH) ? HttpMethod.GET : HttpMethod.POST;
        if (!exchange.request().method().equals(allowed)) {
            exchange.refuse(HttpResponseStatus.METHOD_NOT_ALLOWED, "use " + allowed);
        } else if (exchange.path().equals(PATH)) {
            exchange.send(state());
        } else if (switched.matches()) {
            trickle.switchTo(switched.group(1).equals("on"));
            exchange.send(state());
        } else if (action.matches() && members.named(action.group(1)).isPresent()) {
            Action.of(action.group(2)).ifPresentOrElse(
                    known -> actions.execute(() -> act(exchange, action.group(1), known)),
                    () -> exchange.refuse(HttpResponseStatus.NOT_FOUND, "no such action"));
        } else {
            exchange.refuse(HttpResponseStatus.NOT_FOUND, "Not Found");
        }
    }

    private void act(Exchange exchange, String name, Action action) {
        try {
            if (members.act(name, action)) {
                exchange.send(state());
            } else {
                exchange.refuse(HttpResponseStatus.CONFLICT,
                        name + " is " + members.named(name).orElseThrow().state().text());
            }
        } catch (IOException failed) {
            exchange.refuse(HttpResponseStatus.INTERNAL_SERVER_ERROR,
                    String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private JsonObject state() {
        Optional<String> shown = members.shown().map(Member::name);
        var all = new JsonArray();
        members.all().forEach(member -> all.add(json(member)));
        var state = new JsonObject();
        state.add("members", all);
        state.addProperty("shown", shown.orElse(""));
        Optional<String> failure = trickle.failure();
        state.addProperty("trickle",
                failure.isPresent() ? "failing" : trickle.isOn() ? "on" : "off");
        failure.ifPresent(why -> state.addProperty("trickleFailure", why));
        return state;
    }

    private static JsonObject json(Member member) {
        var possible = new JsonArray();
        Stream.of(Action.values()).filter(action -> action.isPossibleIn(member.state()))
                .forEach(action -> possible.add(action.word()));
        var json = new JsonObject();
        json.addProperty("name", member.name());
        json.addProperty("state", member.state().text());
        json.add("actions", possible);
        return json;
    }
}
