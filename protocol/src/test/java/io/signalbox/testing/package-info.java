/** The timeouts and generated rounds that the tests of all modules share. */
@NullMarked
package io.signalbox.testing;

import org.jspecify.annotations.NullMarked;
