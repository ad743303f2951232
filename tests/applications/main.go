// apps LIBRARY HOST PORT: an application as scripts/applications describes it.
package main

import (
	"log"
	"net"
	"net/http"
	"os"
	"strconv"

	grpcprom "github.com/grpc-ecosystem/go-grpc-middleware/providers/prometheus"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

var methods = map[string]string{
	"/items":  "/shop.Shop/items",
	"/orders": "/shop.Shop/orders",
	"/health": "/grpc.health.v1.Health/Check",
}

func main() {
	if os.Args[1] == "grpc" {
		withGRPC()
	} else {
		withPromhttp()
	}
	http.Handle("/metrics", promhttp.Handler())
	log.Fatal(http.ListenAndServe(net.JoinHostPort(os.Args[2], os.Args[3]), nil))
}

func withPromhttp() {
	requests := promauto.NewCounterVec(prometheus.CounterOpts{Name: "http_requests_total"}, []string{"code", "handler"})
	respond := http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		response.WriteHeader(must(strconv.Atoi(request.FormValue("status"))))
	})
	for route := range methods {
		http.Handle(route, promhttp.InstrumentHandlerCounter(requests.MustCurryWith(prometheus.Labels{"handler": route}), respond))
	}
}

// Each HTTP request becomes a call to a gRPC server, and only that is counted.
func withGRPC() {
	metrics := grpcprom.NewServerMetrics(grpcprom.WithServerHandlingTimeHistogram())
	prometheus.MustRegister(metrics)
	respond := func(_ any, stream grpc.ServerStream) error {
		var wanted wrapperspb.StringValue
		if err := stream.RecvMsg(&wanted); err != nil || wanted.Value != "200" {
			return status.Error(codes.Unavailable, "as requested")
		}
		return stream.SendMsg(&wanted)
	}
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	go grpc.NewServer(grpc.StreamInterceptor(metrics.StreamServerInterceptor()), grpc.UnknownServiceHandler(respond)).Serve(listener)
	client := must(grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy()))
	for route, method := range methods {
		http.HandleFunc(route, func(response http.ResponseWriter, request *http.Request) {
			if client.Invoke(request.Context(), method, wrapperspb.String(request.FormValue("status")), &wrapperspb.StringValue{}) != nil {
				response.WriteHeader(http.StatusInternalServerError)
			}
		})
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
