@NullMarked
package io.signalbox.boot.workflowtest;

import org.jspecify.annotations.NullMarked;
