/** Dry runs of workflows, which use the real interpreter and stubs for everything external. */
@NullMarked
package io.signalbox.engine.run.dryrun;

import org.jspecify.annotations.NullMarked;
