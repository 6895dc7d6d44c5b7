/** The matching of a replay's calls with a recording, and the comparison of two recordings. */
@NullMarked
package io.signalbox.replay;

import org.jspecify.annotations.NullMarked;
