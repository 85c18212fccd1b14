"""A waiting room: visitors log in and draw numbered tickets."""

from django.core.cache import cache
from django.http import HttpRequest, HttpResponse, HttpResponseBadRequest, HttpResponseForbidden
from django.shortcuts import redirect, render
from django.urls import path
from django.utils import timezone
from django.views.decorators.http import require_POST
from redis.exceptions import LockError


def page(request: HttpRequest, ticket: int | None = None) -> HttpResponse:
    opened = cache.get_or_set("opened", lambda: timezone.now().isoformat(), timeout=3600)
    return render(request, "page.html", {"name": request.session.get("name"), "opened": opened, "ticket": ticket})


@require_POST
def login(request: HttpRequest) -> HttpResponse:
    name = request.POST.get("name", "").strip()
    if not 1 <= len(name) <= 100:
        return HttpResponseBadRequest("A name has 1 to 100 characters.")
    request.session.flush()
    request.session["name"] = name
    return redirect("/")


@require_POST
def logout(request: HttpRequest) -> HttpResponse:
    request.session.flush()
    return redirect("/")


@require_POST
def draw(request: HttpRequest) -> HttpResponse:
    if "name" not in request.session:
        return HttpResponseForbidden("Log in first.")
    try:
        # The read and the write stand for work that only one process may do at a time.
        with cache.lock("dispenser", timeout=60, blocking_timeout=5):
            ticket = cache.get("last-ticket", 0) + 1
            cache.set("last-ticket", ticket, timeout=None)
    except LockError:
        return HttpResponse("The dispenser is busy. Try again.", status=503)
    return page(request, ticket)


urlpatterns = [path("", page), path("login", login), path("logout", logout), path("draw", draw)]
