/** The program's log, in etcd's format, with Logback. */
@NullMarked
package io.jangada.cli.log;

import org.jspecify.annotations.NullMarked;
