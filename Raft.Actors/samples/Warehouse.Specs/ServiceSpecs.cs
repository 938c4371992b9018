using System.Net;
using System.Net.Http.Json;

namespace Warehouse.Specs;

public sealed class ServiceSpecs
{
    [Fact]
    public Task Services_in_parallel_each_sell_their_own_stock() => Task.WhenAll(
        Enumerable.Range(1, 3).Select(amount => Task.Run(async () =>
        {
            await using var service = new Service();
            using var http = service.CreateClient();

            await http.PostAsJsonAsync("/stock", new AddStock("tea", amount));
            var tooMany = await http.PostAsJsonAsync("/reservations", new Reserve("order-1", "tea", amount + 1));

            Assert.Equal(HttpStatusCode.Conflict, tooMany.StatusCode);
            Assert.Equal($$"""{"value":{{amount}},"reserved":0}""", await http.GetStringAsync("/stock/tea"));
        })));

    [Fact]
    public async Task Only_operators_get_the_admin_API()
    {
        await using var service = new Service();
        using var http = service.CreateClient();

        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/raft/v1/groups")).StatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", "laptop");
        Assert.Contains("inventory", await http.GetStringAsync("/raft/v1/groups"));
    }
}
