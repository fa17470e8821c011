package io.fluxgossip.shop;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;

/** A version of the shop whose flags have JSON as keys, so that it cannot read those of the other versions. */
final class WrongShop implements BeanPostProcessor {

    public static void main(String[] args) {
        SpringApplication shop = new SpringApplication(ShopApplication.class);
        shop.addInitializers(context -> context.getBeanFactory().addBeanPostProcessor(new WrongShop()));
        shop.run(args);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return name.equals("flags") ? TopicSpec.of("flags", Codec.json(String.class), Codec.json(Boolean.class)) : bean;
    }
}
