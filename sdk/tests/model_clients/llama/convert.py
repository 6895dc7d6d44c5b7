"""Usage: convert.py REPOSITORY FILE. Downloads a Llama-shaped SmolLM2 model from Hugging Face and writes it as 8-bit GGUF."""

import json
import os
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import gguf
import numpy
from huggingface_hub import snapshot_download

#: The GGUF writer's method for each entry of the model's configuration.
DIMENSIONS = {
    "num_hidden_layers": "add_block_count",
    "max_position_embeddings": "add_context_length",
    "hidden_size": "add_embedding_length",
    "intermediate_size": "add_feed_forward_length",
    "num_attention_heads": "add_head_count",
    "num_key_value_heads": "add_head_count_kv",
    "rope_theta": "add_rope_freq_base",
    "rms_norm_eps": "add_layer_norm_rms_eps",
}


def tensors(file: Path) -> Iterator[tuple[str, Any]]:
    """Reads a safetensors file of bfloat16 values, which are the upper halves of 32-bit floats."""
    with file.open("rb") as source:
        header = json.loads(source.read(int.from_bytes(source.read(8), "little")))
        data_start = source.tell()
        header.pop("__metadata__", None)
        for name, entry in header.items():
            if entry["dtype"] != "BF16":
                raise ValueError(f"The tensor {name} has the type {entry['dtype']}, but only BF16 can be converted.")
            start, end = entry["data_offsets"]
            source.seek(data_start + start)
            halves = numpy.frombuffer(source.read(end - start), "<u2")
            yield name, numpy.left_shift(halves, 16, dtype=numpy.uint32).view(numpy.float32).reshape(entry["shape"])


def interleave(weights: Any, heads: int) -> Any:
    """Reorders each head's rows, because llama.cpp rotates adjacent pairs where Transformers rotates the two halves."""
    order = numpy.arange(len(weights)).reshape(heads, 2, -1).transpose(0, 2, 1)
    return weights[order.ravel()]


def add_vocabulary(writer: gguf.GGUFWriter, folder: Path) -> None:
    tokenizer = json.loads((folder / "tokenizer.json").read_bytes())
    by_id = {number: token for token, number in tokenizer["model"]["vocab"].items()}
    control = {it["id"] for it in tokenizer["added_tokens"]}
    writer.add_tokenizer_model("gpt2")
    writer.add_tokenizer_pre("smollm")
    writer.add_token_list([by_id[it] for it in range(len(by_id))])
    writer.add_token_types([gguf.TokenType.CONTROL if it in control else gguf.TokenType.NORMAL for it in range(len(by_id))])
    writer.add_add_bos_token(False)
    gguf.SpecialVocab(folder, load_merges=True).add_to_gguf(writer)


def download(repository: str) -> Path:
    try:
        return Path(snapshot_download(repository, allow_patterns=["config.json", "tokenizer*.json", "model.safetensors"]))
    except OSError as error:
        print(error, file=sys.stderr)
        sys.exit(os.EX_UNAVAILABLE)


def convert(folder: Path, file: Path) -> None:
    config = json.loads((folder / "config.json").read_bytes())
    unfinished = file.with_suffix(".part")
    writer = gguf.GGUFWriter(unfinished, "llama")
    for entry, method in DIMENSIONS.items():
        getattr(writer, method)(config[entry])
    add_vocabulary(writer, folder)
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
    rotated = {"q_proj": config["num_attention_heads"], "k_proj": config["num_key_value_heads"]}
    for name, weights in tensors(folder / "model.safetensors"):
        heads = rotated.get(name.split(".")[-2])
        kind = gguf.GGMLQuantizationType.Q8_0 if weights.ndim == 2 else gguf.GGMLQuantizationType.F32
        stored = gguf.quantize(interleave(weights, heads) if heads else weights, kind)
        writer.add_tensor(names.get_name(name, try_suffixes=[".weight"]), stored, raw_dtype=kind)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()
    unfinished.rename(file)


if __name__ == "__main__":
    convert(download(sys.argv[1]), Path(sys.argv[2]))
