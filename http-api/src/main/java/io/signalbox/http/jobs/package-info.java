/** Jobs: runs that an agent elsewhere drives through a door for models and one for tools. */
@NullMarked
package io.signalbox.http.jobs;

import org.jspecify.annotations.NullMarked;
