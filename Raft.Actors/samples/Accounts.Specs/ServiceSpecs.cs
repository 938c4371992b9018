using System.Net;

namespace Accounts.Specs;

public sealed class ServiceSpecs
{
    [Fact]
    public Task Services_in_parallel_each_store_a_repeated_deposit_once() => Task.WhenAll(
        Enumerable.Range(1, 2).Select(amount => Task.Run(async () =>
        {
            await using var service = new Service();
            using var http = service.CreateClient();

            // The cluster is still forming, so the first request can time out. The reference makes a retry safe.
            for (var attempt = 0; attempt < 3; attempt++)
                await http.PostAsJsonAsync("/accounts/ana", new Deposit("gift", amount));

            Assert.Equal(new Balance(1, amount), await http.GetFromJsonAsync<Balance>("/accounts/ana"));
            Assert.Equal(amount, Assert.Single((await http.GetFromJsonAsync<Line[]>("/events"))!).Amount);
        })));

    [Fact]
    public async Task Only_operators_get_the_admin_API()
    {
        await using var service = new Service();
        using var http = service.CreateClient();

        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/raft/v1/groups")).StatusCode);
        http.DefaultRequestHeaders.Authorization = new("Bearer", "laptop");
        Assert.Contains("journal", await http.GetStringAsync("/raft/v1/groups"));
    }
}
