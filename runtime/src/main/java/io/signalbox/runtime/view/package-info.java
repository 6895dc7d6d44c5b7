/** Lists, searches, histories and traces, which are derived from the journal without gaps. */
@NullMarked
package io.signalbox.runtime.view;

import org.jspecify.annotations.NullMarked;
