/** Tests of the thread store against PostgreSQL. */
@NullMarked
package io.signalbox.boot.thread;

import org.jspecify.annotations.NullMarked;
