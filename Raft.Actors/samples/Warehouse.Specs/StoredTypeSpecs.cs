using System.Numerics;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Warehouse.Specs;

/// <summary>The OpenAPI document for types that the shop does not use. The template leaves this file out.</summary>
public sealed class StoredTypeSpecs
{
    [Fact]
    public async Task The_document_describes_each_kind_of_reply()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.AddRaftTypes());

        // A direct call would need the package's interceptors, which only the service's project turns on.
        Func<Action<OpenApiOptions>, IServiceCollection> addOpenApi = builder.Services.AddOpenApi;
        addOpenApi(api => api.AddSchemaTransformer<ValueSchemas>());
        await using var app = builder.Build();
        List<string> routes = [];
        Payment card = new Card(12.5m, "4242");
        Map((7, "tea"));
        Map(BigInteger.Pow(10, 30));
        Map(double.NaN);
        Map(DateTime.UnixEpoch);
        Map(new RaftBytes("tea"u8));
        Map(card);
        Map(new RaftPage<RaftItem<string, Payment>>([new("a", card)], null));
        Map(new RaftMap<(int, int), RaftSet<double>>([new((1, 2), [0.5])]));
        Map(new RaftMap<int, RaftList<DateTime>>([new(1, [DateTime.UnixEpoch])]));
        Map(new Optional(null, null, null, null, null));
        Map(new Optional(float.PositiveInfinity, DateTime.UnixEpoch, 5, [1], card));
        app.MapOpenApi();
        await app.StartAsync();

        using var http = app.GetTestClient();
        var document = (await http.GetFromJsonAsync<JsonNode>("/openapi/v1.json"))!;

        foreach (var route in routes)
            await OpenApiSpecs.Check(document, route, 200, http.GetAsync(route));

        void Map<T>(T reply)
        {
            var answer = Task.FromResult(new TypedReadAnswer<T>(new ReadAnswer.Value(default, 1), reply));
            routes.Add($"/{routes.Count}");
            app.MapGet(routes[^1], () => answer.ToTypedResult());
        }
    }

    private abstract record Payment(decimal Amount);

    [RaftType("card")]
    private sealed record Card(decimal Amount, string Last4) : Payment(Amount);

    private sealed record Optional(float? Ratio, DateTime? Time, BigInteger? Big, RaftBytes? Bytes, Payment? Payment);
}
