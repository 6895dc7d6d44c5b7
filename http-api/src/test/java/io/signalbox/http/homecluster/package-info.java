@NullMarked
package io.signalbox.http.homecluster;

import org.jspecify.annotations.NullMarked;
