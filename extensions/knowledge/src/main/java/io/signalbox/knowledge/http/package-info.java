/** The routes of memories and knowledge bases. */
@NullMarked
package io.signalbox.knowledge.http;

import org.jspecify.annotations.NullMarked;
