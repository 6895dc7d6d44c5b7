@NullMarked
package io.signalbox.http.scim;

import org.jspecify.annotations.NullMarked;
