/** Archives and deletes ended runs, their journals and unreferenced values. */
@NullMarked
package io.signalbox.runtime.erasure.retention;

import org.jspecify.annotations.NullMarked;
