/** The ranking of texts by their words. */
@NullMarked
package io.signalbox.text.search;

import org.jspecify.annotations.NullMarked;
