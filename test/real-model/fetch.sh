#!/usr/bin/env bash
# Puts llama.cpp, Ollama and a small language model for each into a folder: fetch.sh FOLDER.
# Needs micromamba, curl and Python with pip.
set -euo pipefail
folder=${1:?expected a folder}
here=$(dirname "$0")

for model in SmolLM2-{135M,360M}-Instruct; do
  curl --fail --fail-early --silent --show-error --location --connect-timeout 60 --speed-time 60 --create-dirs --output "$folder/$model/#1" \
    "${HF_ENDPOINT:-https://huggingface.co}/HuggingFaceTB/$model/resolve/main/{config.json,tokenizer.json,tokenizer_config.json,model.safetensors}"
done

timeout --foreground 60 micromamba create --yes --quiet --prefix "$folder/llama" --channel conda-forge 'llama.cpp=9222=cpu*'
timeout --foreground 60 python3 -m pip install --quiet --no-compile --target "$folder/python" gguf==0.19.0 safetensors==0.8.0
PYTHONPATH="$folder/python" python3 "$here/to-gguf.py" "$folder/SmolLM2-135M-Instruct" "$folder/model.gguf"

timeout --foreground 60 micromamba create --yes --quiet --prefix "$folder/ollama" --channel conda-forge 'ollama=0.24.0=cpu*'
cp "$here/Modelfile" "$folder/SmolLM2-360M-Instruct/"
