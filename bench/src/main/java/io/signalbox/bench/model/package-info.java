/** What the door for models adds to a call, beside other proxies. */
@NullMarked
package io.signalbox.bench.model;

import org.jspecify.annotations.NullMarked;
