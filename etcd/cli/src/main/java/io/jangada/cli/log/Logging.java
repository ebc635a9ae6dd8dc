// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.spi.ContextAware;
import io.jangada.server.config.LogRotation;
import io.jangada.server.internal.logfiles.Backups;
import io.jangada.server.internal.paths.RealPaths;
import io.jangada.server.internal.text.FileErrors;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures Logback. The log goes to standard error, as in etcd, or to the outputs in --log-outputs. */
public final class Logging {
    /** The levels of etcd's --log-level, the most detailed first. */
    public static final List<String> LEVELS = List.of("debug", "info", "warn", "error", "panic",
            "fatal");
    /** The formats of etcd's --log-format. */
    public static final List<String> FORMATS = List.of("json", "console");

    private Logging() {}

    /**
     * Sends the log of a command to standard error. Each thread writes its own lines, so none is lost when the command ends.
     *
     * @see #configure(String, String, List)
     */
    public static void configure(String level, String format) {
        LoggerContext context = reset(level);
        ConsoleAppender<ILoggingEvent> appender = console("System.err");
        appender.setContext(context);
        appender.setEncoder(encoder(context, layout(format)));
        appender.start();
        root().addAppender(appender);
    }

    /**
     * Configures the log of a member. Call it before anything is logged. Each output has a queue, so call {@link #flush} before the
     * process ends.
     *
     * @param level one of {@link #LEVELS}
     * @param format one of {@link #FORMATS}
     * @param outputs {@code default} or {@code stderr}, {@code stdout}, or paths of files, which grow without a limit
     * @throws IllegalArgumentException if a file cannot be written
     */
    public static void configure(String level, String format, List<String> outputs) {
        configure(level, format, outputs, Logging::growing);
    }

    /**
     * The same, but files are replaced by new ones according to {@code rotation}.
     *
     * @throws IllegalArgumentException if a file cannot be written
     */
    public static void configure(String level, String format, List<String> outputs,
            LogRotation rotation) {
        configure(level, format, outputs, path -> rotated(path, rotation));
    }

    /** Sends a command's debug lines to standard error, with gRPC's lines about its connections. These have no headers or messages. */
    public static void showConnections() {
        configure("debug", "console");
        Connections.LOGGER.setLevel(java.util.logging.Level.FINEST);
        ((Logger) LoggerFactory.getLogger(Connections.LOGGER.getName())).setLevel(Level.TRACE);
    }

    /** The JDK forgets the level of a logger that nothing refers to. */
    private static final class Connections {
        static final java.util.logging.Logger LOGGER = java.util.logging.Logger
                .getLogger("io.grpc.ChannelLogger");
    }

    /** Waits until the outputs have taken all lines so far, but at most for {@code max}. */
    public static void flush(Duration max) {
        List<CompletableFuture<?>> written = new ArrayList<>();
        root().iteratorForAppenders().forEachRemaining(appender -> {
            if (appender instanceof QueuedAppender queued) {
                written.add(queued.written());
            }
        });
        await(CompletableFuture.allOf(written.toArray(CompletableFuture<?>[]::new)), max);
    }

    static void await(CompletableFuture<?> work, Duration max) {
        boolean _ = work.thenApply(_ -> true)
                .completeOnTimeout(false, max.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    private static void configure(String level, String format, List<String> outputs,
            Function<String, FileAppender<String>> files) {
        LoggerContext context = reset(level);
        for (String output : outputs) {
            var queued = new QueuedAppender(layout(format), appender(context, output, files));
            queued.setContext(context);
            queued.start();
            root().addAppender(queued);
        }
    }

    private static Logger root() {
        return (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    }

    private static LoggerContext reset(String level) {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Logger root = root();
        // Logback's own reset would set the level DEBUG for a moment, and other threads would log at that level.
        root.detachAndStopAllAppenders();
        Level own = threshold(level);
        context.getLogger("io.jangada").setLevel(own);
        // Libraries log what they send at the level DEBUG: Netty has passwords and tokens there, and the AWS SDK has credentials.
        root.setLevel(own == Level.DEBUG ? Level.INFO : own);
        // Operators do not need the libraries' lines below the level of a warning.
        context.getLogger("io.grpc").setLevel(Level.ERROR);
        context.getLogger("io.netty")
                .setLevel(root.getLevel() == Level.ERROR ? Level.ERROR : Level.WARN);
        // Without a network card, Netty warns that it names its channels by random bytes. Nothing depends on these names.
        context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        return context;
    }

    private static Appender<String> appender(LoggerContext context, String output,
            Function<String, FileAppender<String>> files) {
        OutputStreamAppender<String> appender = switch (output) {
            case "default", "stderr", "systemd/journal" -> console("System.err");
            case "stdout" -> console("System.out");
            default -> files.apply(output);
        };
        appender.setContext(context);
        appender.setEncoder(encoder(context, new LayoutBase<String>() {
            @Override
            public String doLayout(String line) {
                return line;
            }
        }));
        if (appender instanceof RollingFileAppender<String> rolling) {
            ContextAware policy = (ContextAware) rolling.getTriggeringPolicy();
            policy.setContext(context);
            rolling.getTriggeringPolicy().start();
        }
        appender.start();
        if (!appender.isStarted()) {
            throw new IllegalArgumentException("--log-outputs: " + output + " cannot be written"
                    + denial(output).map(reason -> ": " + reason).orElse(""));
        }
        return appender;
    }

    /* Logback does not say why it could not create a directory. So this repeats its steps. */
    private static Optional<String> denial(String file) {
        try {
            Files.createDirectories(Path.of(file).toAbsolutePath().resolveSibling(""));
            new FileOutputStream(file, true).close();
            return Optional.empty();
        } catch (IOException failed) {
            return FileErrors.denial(failed);
        }
    }

    private static <E> ConsoleAppender<E> console(String target) {
        var appender = new ConsoleAppender<E>();
        appender.setTarget(target);
        return appender;
    }

    private static FileAppender<String> growing(String path) {
        var appender = new FileAppender<String>();
        appender.setFile(path);
        return appender;
    }

    private static FileAppender<String> rotated(String output, LogRotation rotation) {
        // A rotation must rename the file, and not a link to it.
        String path = RealPaths.of(Path.of(output)).toString();
        RotationPolicy policy = new RotationPolicy(path, rotation, InstantSource.system(),
                Backups.newCleaner());
        var appender = new RollingFileAppender<String>();
        // Must come first: without a context, the appender prints its own messages.
        appender.setContext((LoggerContext) LoggerFactory.getILoggerFactory());
        appender.setFile(path);
        appender.setRollingPolicy(policy);
        appender.setTriggeringPolicy(policy);
        return appender;
    }

    private static Layout<ILoggingEvent> layout(String format) {
        return format.equals("console") ? new ConsoleLayout() : new JsonLayout();
    }

    private static <E> Encoder<E> encoder(LoggerContext context, Layout<E> layout) {
        var encoder = new LayoutWrappingEncoder<E>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        return encoder;
    }

    private static Level threshold(String level) {
        return switch (level) {
            case "panic", "fatal" -> Level.ERROR;
            default -> Level.toLevel(level, Level.INFO);
        };
    }
}
