/** The request for a page of a list, with its order and its count. */
@NullMarked
package io.signalbox.protocol.paging;

import org.jspecify.annotations.NullMarked;
