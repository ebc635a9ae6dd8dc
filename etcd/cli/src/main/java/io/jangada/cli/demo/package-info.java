/**
 * {@code jangada demo}: three members on this machine, and a console whose buttons harm them. The demo's process injects the faults from
 * outside, with signals and a relay between the members. The server has no route for faults.
 */
@NullMarked
package io.jangada.cli.demo;

import org.jspecify.annotations.NullMarked;
