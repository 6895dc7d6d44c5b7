/** Documents from folders, uploads and addresses, cut into passages that memory searches. */
@NullMarked
package io.signalbox.runtime.knowledge;

import org.jspecify.annotations.NullMarked;
