# The programs that register with Consul, for the nightly tests. From the root of the repository:
#
#     micromamba create --yes --prefix "$PWD/.cache/conda-nightly" --file tools/e2e/conda-forge-nightly.yml
channels:
  - conda-forge
dependencies:
  - nomad=1.11.3
  - vault=2.0.1
