@NullMarked
package io.signalbox.bench.tools;

import org.jspecify.annotations.NullMarked;
