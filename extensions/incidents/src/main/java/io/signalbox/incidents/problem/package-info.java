/** Groups the trouble of runs into problems, announces them, and serves them to the API. */
@NullMarked
package io.signalbox.incidents.problem;

import org.jspecify.annotations.NullMarked;
