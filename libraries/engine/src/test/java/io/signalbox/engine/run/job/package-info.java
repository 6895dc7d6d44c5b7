/** Tests of the stored form of the engine's own data. */
@NullMarked
package io.signalbox.engine.run.job;

import org.jspecify.annotations.NullMarked;
