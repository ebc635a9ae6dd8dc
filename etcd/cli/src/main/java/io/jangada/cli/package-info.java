/** The program: a server, a demo of three members, and etcdctl's commands. The main thread owns everything. */
@NullMarked
package io.jangada.cli;

import org.jspecify.annotations.NullMarked;
