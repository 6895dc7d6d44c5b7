/** The extension that gives agents long-term memory and knowledge from documents. */
@NullMarked
package io.signalbox.knowledge;

import org.jspecify.annotations.NullMarked;
