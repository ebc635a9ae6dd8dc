/**
 * {@code jangada demo}: three members on this machine, and a console whose buttons harm them. The demo's process does the harm from
 * outside, with signals and a relay between the members. No server has a route for it.
 */
@NullMarked
package io.jangada.cli.demo;

import org.jspecify.annotations.NullMarked;
