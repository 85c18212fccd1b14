package clients

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/alexedwards/scs/goredisstore"
	"github.com/alexedwards/scs/v2"
)

func TestACookieWorksUntilTheLogout(t *testing.T) {
	sessions := scs.New()
	sessions.Store = goredisstore.New(connect(t))
	pages := http.NewServeMux()
	pages.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		_, err := io.WriteString(w, sessions.GetString(r.Context(), "name"))
		must(t, err)
	})
	pages.HandleFunc("/login", func(_ http.ResponseWriter, r *http.Request) {
		must(t, sessions.RenewToken(r.Context()))
		sessions.Put(r.Context(), "name", "alice")
	})
	pages.HandleFunc("/logout", func(_ http.ResponseWriter, r *http.Request) { must(t, sessions.Destroy(r.Context())) })
	visit := func(path string, cookies []*http.Cookie) *httptest.ResponseRecorder {
		request, answer := httptest.NewRequest(http.MethodGet, path, nil), httptest.NewRecorder()
		for _, cookie := range cookies {
			request.AddCookie(cookie)
		}
		sessions.LoadAndSave(pages).ServeHTTP(answer, request)
		if answer.Code != http.StatusOK {
			t.Fatalf("%s gave %d", path, answer.Code)
		}
		return answer
	}

	cookies := visit("/login", nil).Result().Cookies()
	if name := visit("/", cookies).Body.String(); name != "alice" {
		t.Fatalf("after the login, the name is %q", name)
	}
	visit("/logout", cookies)
	if name := visit("/", cookies).Body.String(); name != "" {
		t.Fatalf("after the logout, the name is %q", name)
	}
}
