// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.output;

import java.util.List;

/** The end of a command with an error: the text for the user, and etcdctl's exit code. */
public final class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final int ERROR = 1;
    private static final int BAD_CONNECTION = 2;
    private static final int INVALID_INPUT = 3;
    private static final int BAD_FEATURE = 4;
    private static final int INTERRUPTED = 5;
    private static final int BAD_ARGUMENTS = 128;

    private final int exitCode;
    private final transient List<String> details;

    private CommandFailure(int exitCode, String message) {
        this(exitCode, message, List.of());
    }

    private CommandFailure(int exitCode, String message, List<String> details) {
        super(message);
        this.details = List.copyOf(details);
        this.exitCode = exitCode;
    }

    /** The request was refused or failed. */
    public static CommandFailure error(String message) {
        return new CommandFailure(ERROR, message);
    }

    /** The same, with more lines, such as the choices. */
    public static CommandFailure error(String message, List<String> details) {
        return new CommandFailure(ERROR, message, details);
    }

    /** There is no connection, or the log-in failed. */
    public static CommandFailure badConnection(String message) {
        return new CommandFailure(BAD_CONNECTION, message);
    }

    /** The data from standard input is invalid. */
    public static CommandFailure invalidInput(String message) {
        return new CommandFailure(INVALID_INPUT, message);
    }

    /** The command does not support this feature. */
    public static CommandFailure badFeature(String message) {
        return new CommandFailure(BAD_FEATURE, message);
    }

    /** The server ended a stream that should have continued. */
    public static CommandFailure interrupted(String message) {
        return new CommandFailure(INTERRUPTED, message);
    }

    /** The arguments are invalid. */
    public static CommandFailure badArguments(String message) {
        return new CommandFailure(BAD_ARGUMENTS, message);
    }

    /** A program that the command started has failed. The command ends with the program's exit code. */
    public static CommandFailure ofProgram(String message, int exitCode) {
        return new CommandFailure(exitCode, message);
    }

    /** The request was refused or failed, and the user has already seen the reason. */
    public static CommandFailure alreadyTold() {
        return new CommandFailure(ERROR, "");
    }

    /** The exit code of the process: 1 to 255. */
    public int exitCode() {
        return exitCode;
    }

    /** The text; empty if the user has already seen the reason. */
    public String text() {
        return String.valueOf(getMessage());
    }

    /** The lines after the text. */
    public List<String> details() {
        return details;
    }
}
