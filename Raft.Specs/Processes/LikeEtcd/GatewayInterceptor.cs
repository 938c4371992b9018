using System.Text.Json;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Raft.Host.Etcd;
using Raft.Specs.InProcess.Host.Store;

namespace Raft.Specs.Processes.LikeEtcd;

/// <summary>How a request travels.</summary>
internal enum Spelling
{
    Grpc,
    QuotedNumbers,
    BareNumbers,
}

/// <summary>Sends the calls with one response to the JSON gateway.</summary>
internal sealed partial class GatewayInterceptor(HttpClient http, Spelling spelling) : Interceptor
{
    private static readonly JsonFormatter Formatter =
        new(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true));

    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation) => spelling == Spelling.Grpc
        ? continuation(request, context)
        : new(Send(context.Method, (IMessage)request, context.Options.Headers?.GetValue("token")),
            Task.FromResult(Metadata.Empty), () => Status.DefaultSuccess, () => [], () => { });

    [GeneratedRegex("""("(?:ID|TTL|lease|limit|version|\w*revision)": )"(-?\d+)["]""")]
    private static partial Regex QuotedNumber();

    private async Task<T> Send<TRequest, T>(Method<TRequest, T> method, IMessage message, string? token)
    {
        var json = Formatter.Format(message);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/v3/{GatewayPaths.Of(method)[0]}")
        {
            Content = new StringContent(spelling == Spelling.BareNumbers ? QuotedNumber().Replace(json, "$1$2") : json),
        };
        if (token is not null)
            request.Headers.TryAddWithoutValidation("Authorization", token);
        using var response = await http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        if (response.IsSuccessStatusCode)
            return (T)Parser.Parse(text, ThreeProtocols.MethodOf(method.Name).OutputType);
        var error = JsonElement.Parse(text);
        throw new RpcException(
            new Status((StatusCode)error.GetProperty("code").GetInt32(), error.GetProperty("message").GetString()!));
    }
}
