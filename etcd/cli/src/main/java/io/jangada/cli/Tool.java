// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.cli.command.AlarmCommand;
import io.jangada.cli.command.AuthCommand;
import io.jangada.cli.command.BackToEtcdCommand;
import io.jangada.cli.command.BenchCommand;
import io.jangada.cli.command.CheckCommand;
import io.jangada.cli.command.CompactionCommand;
import io.jangada.cli.command.DefragCommand;
import io.jangada.cli.command.DelCommand;
import io.jangada.cli.command.DoctorCommand;
import io.jangada.cli.command.DowngradeCommand;
import io.jangada.cli.command.ElectCommand;
import io.jangada.cli.command.EndpointCommand;
import io.jangada.cli.command.GetCommand;
import io.jangada.cli.command.HashKvCommand;
import io.jangada.cli.command.LeaseCommand;
import io.jangada.cli.command.LockCommand;
import io.jangada.cli.command.MakeMirrorCommand;
import io.jangada.cli.command.MemberCommand;
import io.jangada.cli.command.MigrateCommand;
import io.jangada.cli.command.MoveLeaderCommand;
import io.jangada.cli.command.OptionsCommand;
import io.jangada.cli.command.PutCommand;
import io.jangada.cli.command.RoleCommand;
import io.jangada.cli.command.SnapshotCommand;
import io.jangada.cli.command.TopCommand;
import io.jangada.cli.command.TraceCommand;
import io.jangada.cli.command.TxnCommand;
import io.jangada.cli.command.UserCommand;
import io.jangada.cli.command.WatchCommand;
import io.jangada.cli.demo.DemoCommand;
import io.jangada.cli.internal.backup.BackupCommand;
import io.jangada.cli.internal.chart.HistoryCommand;
import io.jangada.cli.internal.chart.RestoreCommand;
import io.jangada.cli.internal.chart.RolloutCommand;
import io.jangada.cli.internal.groups.GroupsCommand;
import io.jangada.cli.internal.server.ServerCommand;
import io.jangada.cli.internal.space.DuCommand;
import io.jangada.cli.internal.train.TrainCommand;
import io.jangada.cli.internal.undo.UndoCommand;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * A program, which has its own commands, and its name in its messages. Immutable.
 *
 * @param program the name of the program
 * @param root the class that describes it to picocli
 * @param commands the classes of its commands
 */
public record Tool(String program, Class<?> root, List<Class<?>> commands) {

    private static final List<Class<?>> OF_BOTH = List.of(VersionCommand.class,
            CompletionCommand.class);
    private static final List<Class<?>> OF_ETCDCTL = List.of(GetCommand.class, PutCommand.class,
            SnapshotCommand.class, DelCommand.class, TxnCommand.class, WatchCommand.class,
            CompactionCommand.class, LeaseCommand.class, LockCommand.class, ElectCommand.class,
            MemberCommand.class, EndpointCommand.class, AlarmCommand.class, DefragCommand.class,
            MoveLeaderCommand.class, DowngradeCommand.class, UserCommand.class,
            RoleCommand.class, AuthCommand.class, MakeMirrorCommand.class, CheckCommand.class,
            OptionsCommand.class);
    private static final List<Class<?>> OF_ETCDUTL = List.of(SnapshotCommand.class,
            DefragCommand.class, HashKvCommand.class, MigrateCommand.class);
    /** Commands for clusters that etcd does not have. */
    private static final List<Class<?>> OURS = List.of(TraceCommand.class, DoctorCommand.class,
            TopCommand.class, DuCommand.class, UndoCommand.class,
            BenchCommand.class, BackToEtcdCommand.class, RolloutCommand.class, HistoryCommand.class,
            RestoreCommand.class, GroupsCommand.class,
            BackupCommand.class);
    private static final List<Class<?>> SERVERS = List.of(ServerCommand.class,
            DemoCommand.class);
    private static final List<Class<?>> OF_THE_BUILD = List.of(TrainCommand.class,
            TrainClientCommand.class);

    /** etcd's client. */
    static final Tool ETCDCTL = new Tool("etcdctl", Main.class, all(List.of(OF_ETCDCTL, OF_BOTH)));
    /** etcd's program for files. */
    static final Tool ETCDUTL = new Tool("etcdutl", Main.class, all(List.of(OF_ETCDUTL, OF_BOTH)));
    /** Jangada's program, with all commands. */
    static final Tool JANGADA = new Tool("jangada", Main.class,
            all(List.of(SERVERS, OF_ETCDCTL, OF_ETCDUTL, OURS, OF_BOTH, OF_THE_BUILD)));

    /** Copies the list. */
    public Tool {
        commands = List.copyOf(commands);
    }

    private static List<Class<?>> all(List<List<Class<?>>> groups) {
        return groups.stream().flatMap(List::stream).distinct().toList();
    }

    /** etcd's program of this name, if it is one of them. */
    static Optional<Tool> etcds(String program) {
        return Stream.of(ETCDCTL, ETCDUTL).filter(tool -> tool.program.equals(program))
                .findFirst();
    }

    /** The commands that {@code args} may contain. Creating all commands would take longer than most of them run. */
    List<Class<?>> commands(String[] args) {
        List<Class<?>> named = commands().stream()
                .filter(type -> Arrays.stream(args).anyMatch(word -> names(word, type))).toList();
        return named.isEmpty() ? commands() : named;
    }

    private static boolean names(String word, Class<?> type) {
        Command command = type.getAnnotation(Command.class);
        return !word.isEmpty() && (command.name().startsWith(word)
                || List.of(command.aliases()).contains(word));
    }
}
