#!/usr/bin/env bash
# Puts llama.cpp and a small language model into a folder: fetch.sh FOLDER. Needs micromamba, curl and Python with pip.
set -euo pipefail
folder=${1:?expected a folder}
model=HuggingFaceTB/SmolLM2-135M-Instruct

curl --fail --fail-early --silent --show-error --location --max-time 60 --create-dirs --output "$folder/checkpoint/#1" \
  "${HF_ENDPOINT:-https://huggingface.co}/$model/resolve/main/{config.json,tokenizer.json,tokenizer_config.json,model.safetensors}"
timeout --foreground 60 micromamba create --yes --quiet --prefix "$folder/llama" --channel conda-forge 'llama.cpp=9222=cpu*'
timeout --foreground 60 python3 -m pip install --quiet --no-compile --target "$folder/python" gguf==0.19.0 safetensors==0.8.0
PYTHONPATH="$folder/python" python3 "$(dirname "$0")/to-gguf.py" "$folder/checkpoint" "$folder/model.gguf"
