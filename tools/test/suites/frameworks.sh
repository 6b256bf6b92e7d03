# shellcheck shell=bash
# Ponos in frameworks and on Kubernetes, for tools/test/stages.toml: one function for each stage. To be sourced at the root, after full.sh.
# They install their frameworks, so they are for `make test-full`.

frameworks=$PWD/target/frameworks

# from_conda FOLDER PROGRAM PACKAGE…: installs the packages, unless the folder has the program.
from_conda() {
    [ -x "$1/bin/$2" ] || micromamba create --yes --quiet --prefix "$1" --channel conda-forge "${@:3}"
}

# django_with REQUIREMENT…: the tests of ponos.django, with these packages.
django_with() {
    local place=$frameworks/django
    python3 -m venv --clear "$place"
    "$place/bin/pip" install --quiet --no-compile target/packages/*.whl pytest gunicorn "$@"
    env -u PYTHONDONTWRITEBYTECODE PYTHONPYCACHEPREFIX="$place/cache" \
        "$place/bin/pytest" -p no:cacheprovider tests/system/frameworks/test_django.py tests/system/frameworks/on_gunicorn.py
}

test_django_versions() {
    django_with 'django==6.1.*'
    django_with 'django==6.0.*'
    django_with 'django==5.2.*' 'django-tasks==0.12.*'
}

# They have a place of their own, because both patch what other tests use.
test_gevent_and_sentry() {
    local place=$frameworks/gevent-and-sentry
    python3 -m venv --clear "$place"
    "$place/bin/pip" install --quiet target/packages/*.whl -r tools/setup/requirements/pytest.txt -r tests/system/frameworks/requirements.txt
    npm install --prefix "$place" --no-audit --no-fund --loglevel=error "$PWD"/target/packages/*.tgz @sentry/node@11
    "$place/bin/pytest" -p no:cacheprovider tests/system/frameworks/on_gevent.py tests/system/frameworks/on_sentry.py
}

test_celery() {
    local place=$frameworks/celery
    python3 -m venv --clear "$place"
    "$place/bin/pip" install --quiet target/packages/*.whl -r tools/setup/requirements/pytest.txt 'celery[redis]==5.*'
    "$place/bin/pytest" -p no:cacheprovider tests/system/frameworks/on_celery.py
}

test_nestjs() { test_python tests/system/frameworks/on_nestjs.py; }

test_jvm_builds() {
    from_conda "$frameworks/gradle" gradle gradle=9.3.1
    PATH=$PATH:$frameworks/gradle/bin test_python tests/system/frameworks/on_jvm.py
}

test_worker_manifests() {
    from_conda "$PONOS_SERVERS/conda" kube-apiserver kubernetes-server=1.34.3 kubernetes-client=1.34.3 consul=1.7.3
    test_python tests/system/frameworks/on_api_server.py
}
