using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Machines;
using Raft.Testing;

namespace Shop.Payments;

/// <summary>The box office of retries.md does what that page says.</summary>
public sealed class PaymentSpecs : IDisposable
{
    private readonly List<string> _keys = [];
    private readonly ServiceProvider _services;
    private readonly RaftTestCluster _cluster;

    public PaymentSpecs()
    {
        _services = new ServiceCollection().AddScoped<IPayments>(_ => new Provider(_keys))
            .BuildServiceProvider(validateScopes: true);
        _cluster = new(node => node.Start("office", () => ActivatorUtilities.CreateInstance<BoxOffice>(_services)));
        Send(new Book("ana", 100));
    }

    private IRaftClient<BoxOffice> Office => _cluster.WaitForLeader().Group().Client.For<BoxOffice>();

    public void Dispose()
    {
        _cluster.Dispose();
        _services.Dispose();
    }

    [Fact]
    public void Repeated_commands_book_and_charge_once()
    {
        Send(new Pay("ana", "good", 10));
        Send(new Book("ana", 100));
        Send(new Pay("ana", "good", 10));

        Assert.Equal(Stage.Sold, StageAfter(seconds: 70));
        Assert.Equal(["ana"], _keys);
    }

    [Fact]
    public void A_charge_whose_response_is_lost_is_repeated_with_its_key()
    {
        Send(new Pay("ana", "lost", 10));

        Assert.Equal(Stage.Sold, StageAfter(seconds: 5));
        Assert.Equal(["ana", "ana"], _keys);
    }

    [Fact]
    public void A_declined_card_frees_the_seats()
    {
        Send(new Pay("ana", "declined", 10));

        Assert.Equal(Stage.Declined, StageAfter(seconds: 5));
        Assert.Equal(Stage.Held, Send(new Book("bob", 100)));
    }

    [Fact]
    public void A_booking_that_has_expired_is_neither_charged_nor_sold()
    {
        Assert.Equal(Stage.Expired, StageAfter(seconds: 70));
        Assert.Equal(Stage.Expired, Send(new Pay("ana", "good", 10)));
        Assert.False(_cluster.Wait(Office.TrySend(new Settle("ana", Stage.Sold))).IsCommitted);
        Assert.Empty(_keys);
    }

    private Stage Send(IRaftCommand<Stage> command) => _cluster.Wait(Office.Send(command));

    private Stage? StageAfter(int seconds)
    {
        _cluster.Advance(TimeSpan.FromSeconds(seconds));
        return _cluster.Wait(Office.Read(new StageOf("ana")));
    }

    private sealed class Provider(List<string> keys) : IPayments
    {
        public Task<bool> Charge(string key, string cardToken, decimal amount, CancellationToken cancel)
        {
            keys.Add(key);
            if (cardToken == "lost" && keys.Count == 1)
                throw new TimeoutException();
            return Task.FromResult(cardToken != "declined");
        }
    }
}
