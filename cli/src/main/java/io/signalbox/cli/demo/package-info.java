/**
 * The demo, which runs the compliance example from start to end and kills the server twice along
 * the way.
 */
@NullMarked
package io.signalbox.cli.demo;

import org.jspecify.annotations.NullMarked;
