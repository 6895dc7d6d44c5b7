/** Backs up a data folder's embedded database, and restores it as a frozen copy. */
@NullMarked
package io.signalbox.boot.backup;

import org.jspecify.annotations.NullMarked;
