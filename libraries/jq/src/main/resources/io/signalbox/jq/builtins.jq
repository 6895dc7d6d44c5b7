# Built-in functions that are defined in jq. The others are implemented in Java, next to JqBuiltins.

def map(f): [.[] | f];
def map_values(f): .[] |= f;
def with_entries(f): to_entries | map(f) | from_entries;
def recurse(f; cond): recurse(f | select(cond));
def recurse_down: recurse;
def values: select(. != null);
def nulls: select(. == null);
def booleans: select(type == "boolean");
def numbers: select(type == "number");
def strings: select(type == "string");
def arrays: select(type == "array");
def objects: select(type == "object");
def iterables: select(type | . == "array" or . == "object");
def scalars: select(type | . != "array" and . != "object");
def isfinite: type == "number" and (isinfinite | not);
def finites: select(isfinite);
def normals: select(isnormal);
def isvalid(f): try (f | true) catch false;

def first: .[0];
def last: .[-1];
def nth($n): .[$n];
def add(f): reduce f as $x (null; . + $x);
def any: any(.[]; .);
def all: all(.[]; .);
def any(f): any(.[]; f);
def all(f): all(.[]; f);
def in(xs): . as $key | xs | has($key);
def inside(xs): . as $part | xs | contains($part);
def combinations: if length == 0 then [] else .[0][] as $x | [$x] + (.[1:] | combinations) end;
def combinations(n): . as $all | [range(n) | $all] | combinations;
def walk(f): def w: if type == "array" then map(w) elif type == "object" then map_values(w) else . end | f; w;
def _nwise($n): def parts: if length <= $n then . else .[:$n], (.[$n:] | parts) end; parts;
def _nwise(a; $n): a | _nwise($n);

def paths: path(..) | select(. != []);
def paths(f): path(.. | select(f)) | select(. != []);
def leaf_paths: paths(scalars);
def del(f): delpaths([path(f)]);
def pick(f): . as $all | reduce path(f) as $p (null; setpath($p; $all | getpath($p)));
def _modify(places; update): places |= update;

def IN(source; s): any(source == s; .);
def INDEX(source; f): reduce source as $row ({}; .[$row | f | tostring] = $row);
def INDEX(f): INDEX(.[]; f);
def JOIN($index; f): [.[] | [., $index[f]]];
def JOIN($index; source; f): source | [., $index[f]];
def JOIN($index; source; f; join): JOIN($index; source; f) | join;
def ascii: [.] | implode;

def tostream: path(def inner: (.[]? | inner), .; inner) as $p
  | getpath($p)
  | reduce path(.[]?) as $q ([$p, .]; [$p + $q]);
def fromstream(events):
  foreach events as $event ({value: null, done: false};
    (if .done then {value: null, done: false} end)
    | if ($event | length) == 2
      then .done = ($event[0] == []) | .value |= setpath($event[0]; $event[1])
      else .done = ($event[0] | length == 1) end;
    if .done then .value else empty end);
def truncate_stream(events): . as $depth | events | select(.[0] | length > $depth) | .[0] |= .[$depth:];
def truncate_stream($depth; events): $depth | truncate_stream(events);

def fromdateiso8601: strptime("%Y-%m-%dT%H:%M:%SZ") | mktime;
def todateiso8601: strftime("%Y-%m-%dT%H:%M:%SZ");
def fromdate: fromdateiso8601;
def todate: todateiso8601;
def date: todate;
def dateadd(unit; n): . + n;
def datesub(unit; n): . - n;

def _flags(value): value | if type == "array" then [.[0], .[1]] else [., null] end;
def match($re; $flags): _match_impl($re; $flags; false)[];
def match($re): _flags($re) as [$pattern, $flags] | match($pattern; $flags);
def test($re; $flags): _match_impl($re; $flags; true);
def test($re): _flags($re) as [$pattern, $flags] | test($pattern; $flags);
def capture($re; $flags):
  match($re; $flags) | [.captures[] | select(.name != null) | {key: .name, value: .string}] | from_entries;
def capture($re): _flags($re) as [$pattern, $flags] | capture($pattern; $flags);
def scan($re; $flags):
  match($re; "g" + $flags) | if .captures == [] then .string else [.captures[].string] end;
def scan($re): _flags($re) as [$pattern, $flags] | scan($pattern; $flags);
def split($re; $flags): _splits($re; $flags);
def splits($re; $flags): _splits($re; $flags)[];
def splits($re): _splits($re; null)[];
def sub($re; text): _sub($re; text; "");
def sub($re; text; $flags): _sub($re; text; $flags);
def gsub($re; text): _sub($re; text; "g");
def gsub($re; text; $flags): _sub($re; text; $flags + "g");
def _sub_impl($re; text; $flags): _sub($re; text; $flags);

def have_literal_numbers: true;
def have_decnum: true;
