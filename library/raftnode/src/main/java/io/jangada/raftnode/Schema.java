// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import java.util.function.ToIntFunction;

/**
 * The types of a group's calls and reads, which its members and its clients share. Give it to the {@link SessionStateMachine}: each member
 * then decodes a command before it proposes it, and refuses the command if that fails. Immutable.
 *
 * @param <C> a command
 * @param <R> the result of a command
 * @param <Q> a query
 * @param <A> the answer to a query
 */
public final class Schema<C, R, Q, A> {
    private final Codec<C> commands;
    private final Codec<R> results;
    private final Codec<Q> queries;
    private final Codec<A> answers;
    private final ToIntFunction<? super C> versions;

    private Schema(Codec<C> commands, Codec<R> results, Codec<Q> queries, Codec<A> answers,
            ToIntFunction<? super C> versions) {
        this.commands = requireNonNull(commands, "commands");
        this.results = requireNonNull(results, "results");
        this.queries = requireNonNull(queries, "queries");
        this.answers = requireNonNull(answers, "answers");
        this.versions = requireNonNull(versions, "versions");
    }

    /** A schema whose commands all belong to version 1 of the program. */
    public static <C, R, Q, A> Schema<C, R, Q, A> of(Codec<C> commands, Codec<R> results,
            Codec<Q> queries, Codec<A> answers) {
        return new Schema<>(commands, results, queries, answers, _ -> 1);
    }

    /**
     * This schema, with the first {@linkplain RaftHostBuilder#version version} of the program that can apply each command. The group refuses a
     * command until all members know its version: see {@link RaftNode#propose(Bytes, int)}.
     */
    public Schema<C, R, Q, A> withCommandVersion(ToIntFunction<? super C> version) {
        return new Schema<>(commands, results, queries, answers, version);
    }

    /** The first version of the program that can apply {@code command}; at least 1. */
    public int versionOf(C command) {
        return Math.max(1, versions.applyAsInt(command));
    }

    /** The codec of the commands. The state's {@code apply} decodes with it, so a committed command that it cannot decode stops the member. */
    public Codec<C> commands() {
        return commands;
    }

    /** The codec of the commands' results. */
    public Codec<R> results() {
        return results;
    }

    /** The codec of the queries. */
    public Codec<Q> queries() {
        return queries;
    }

    /** The codec of the queries' answers. */
    public Codec<A> answers() {
        return answers;
    }
}
