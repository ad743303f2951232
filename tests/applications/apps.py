"""apps.py LIBRARY HOST PORT: an application as scripts/applications describes it."""

import sys


def fastapi(host: str, port: int) -> None:
    import uvicorn
    from fastapi import FastAPI, Response
    from prometheus_fastapi_instrumentator import Instrumentator

    def respond(status: int) -> Response:
        return Response(status_code=status)

    app = FastAPI()
    for route in ROUTES:
        app.get(f"/{route}")(respond)
    Instrumentator().instrument(app).expose(app)
    uvicorn.run(app, host=host, port=port, log_level="error")


def plain_flask():
    from flask import Flask, request

    app = Flask(__name__)
    for route in ROUTES:
        app.add_url_rule(f"/{route}", route, lambda: ("", int(request.args["status"])))
    return app


def flask(host: str, port: int) -> None:
    from prometheus_flask_exporter import PrometheusMetrics

    app = plain_flask()
    PrometheusMetrics(app)
    serve(app, host, port)


def opentelemetry(host: str, port: int) -> None:
    from opentelemetry.exporter.prometheus import PrometheusMetricReader
    from opentelemetry.instrumentation.flask import FlaskInstrumentor
    from opentelemetry.sdk.metrics import MeterProvider
    from prometheus_client import make_wsgi_app

    app = plain_flask()
    app.add_url_rule("/metrics", "metrics", make_wsgi_app)
    provider = MeterProvider(metric_readers=[PrometheusMetricReader()])
    FlaskInstrumentor().instrument_app(app, meter_provider=provider)
    serve(app, host, port)


def django(host: str, port: int) -> None:
    from django.conf import settings
    from django.core.wsgi import get_wsgi_application
    from django.http import HttpRequest, HttpResponse
    from django.urls import include, path

    def respond(request: HttpRequest) -> HttpResponse:
        return HttpResponse(status=int(request.GET["status"]))

    middleware = [f"django_prometheus.middleware.Prometheus{it}Middleware" for it in ("Before", "After")]
    settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=[host], MIDDLEWARE=middleware)
    urlpatterns.extend(path(route, respond, name=route) for route in ROUTES)
    urlpatterns.append(path("", include("django_prometheus.urls")))
    serve(get_wsgi_application(), host, port)


def serve(app, host: str, port: int) -> None:
    import waitress

    waitress.serve(app, host=host, port=port)


ROUTES = ("items", "orders", "health")
urlpatterns: list = []
globals()[sys.argv[1]](sys.argv[2], int(sys.argv[3]))
