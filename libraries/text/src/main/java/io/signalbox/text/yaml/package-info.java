/** Converts untrusted YAML to JSON, with limits on its expansion. */
@NullMarked
package io.signalbox.text.yaml;

import org.jspecify.annotations.NullMarked;
